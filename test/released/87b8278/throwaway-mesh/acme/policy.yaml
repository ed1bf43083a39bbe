# Who may sign in where (docs/reference/policy.md). This file has no secrets, so it may go into git.
# After each change, run: muster policy apply FILE
users:
  - name: "alice"
    publicKey: MCowBQYDK2VwAyEA2lPl20KQMiGK2ZMUhtW0bB8iLF6MX/wVsU09I9Dt30M=
    grants:
      - { role: muster-view, period: 8h }
