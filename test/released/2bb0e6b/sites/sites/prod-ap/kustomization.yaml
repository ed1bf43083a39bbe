# This file is yours. Add your resources, patches and further components here.
components:
  - generated
