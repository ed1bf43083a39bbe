# Who may sign in where (docs/sign-in/reference/policy.md). This file has no secrets, so it may go into git.
# After each change, run: muster policy apply FILE
users:
  - name: "alice"
    publicKey: MCowBQYDK2VwAyEAEa5Yk6gltWqT8mD6f7AwM56ppdFr/kte2qZ2wz3iBj8=
    grants:
      - { role: muster-view, period: 8h }
