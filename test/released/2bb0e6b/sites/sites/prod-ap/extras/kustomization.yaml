# This file is yours. Apply it by itself, and never list this folder in that of the server.
resources:
  - generated
