# Who may sign in where (docs/reference/policy.md). This file has no secrets, so it may go into git.
# After each change, run: muster policy apply FILE
users:
  - name: "alice"
    publicKey: MCowBQYDK2VwAyEAKso8aUSNS726HIop6ZX591v5/eux52lWCIFqCk+2MKk=
    grants:
      - { role: muster-view, period: 8h }
