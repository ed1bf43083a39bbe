users:
  - { name: dave, token: throwaway-token-of-dave, grants: [{ role: view, period: 8h }] }
