# Who may sign in where (docs/sign-in/reference/policy.md). This file has no secrets, so it may go into git.
# After each change, run: muster policy apply FILE
users:
  - name: "alice"
    publicKey: MCowBQYDK2VwAyEAaW0ShLcCeEpNfL+9wjxwWZoxldfACs/qie3xkvhYOus=
    grants:
      - { role: muster-view, period: 8h }
