# Who may sign in where (docs/sign-in/reference/policy.md). This file has no secrets, so it may go into git.
# After each change, run: muster policy apply FILE
users:
  - name: "alice"
    publicKey: MCowBQYDK2VwAyEA7y8/jWJgjqg5OGzmPxQGN9AB4eFc5aCL6pCVU2nV6fc=
    grants:
      - { role: muster-view, period: 8h }
