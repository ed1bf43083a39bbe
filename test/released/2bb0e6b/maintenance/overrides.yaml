cluster:
  prefer: role=primary,role=standby
