# Who may sign in where (docs/sign-in/reference/policy.md). This file has no secrets, so it may go into git.
# After each change, run: muster policy apply FILE
users:
  - name: "alice"
    publicKey: MCowBQYDK2VwAyEAj5NI29SG28E8kHi/EGL+Wyfyz8OlZ5ckVEZjd5henMw=
    grants:
      - { role: muster-view, period: 8h }
