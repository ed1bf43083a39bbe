# This file is yours. Add your resources, patches and further components here.
# Helm's post-renderer needs a Component.
kind: Component
components:
  - generated
