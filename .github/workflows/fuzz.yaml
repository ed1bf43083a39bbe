# Runs the simulator every night, with seeds that no earlier run has used: with random faults, and with all pairs of events. A job that
# fails prints its seed and the case (docs/internals/simulator.md).
name: Fuzz

on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  fuzz:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { nodes: 3..8, runs: 10000 }
          - { nodes: 3..20, runs: 1000 }
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - run: npm ci
      - run: npm run build
      # A job that is run again keeps its seed.
      - run: |
          seed=$((100000000 + 10 * GITHUB_RUN_NUMBER + JOB_INDEX))
          echo "seed $seed"
          node dist/src/cli/main.js sim fuzz --nodes "$NODES" --runs "$RUNS" --seed "$seed"
        env:
          JOB_INDEX: ${{ strategy.job-index }}
          NODES: ${{ matrix.nodes }}
          RUNS: ${{ matrix.runs }}

  pairs:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - run: npm ci
      # Consecutive seeds play each pair in each of its layouts.
      - run: |
          seed=$((1000 + GITHUB_RUN_NUMBER))
          echo "seed $seed"
          node scripts/play-pairs.ts --seed "$seed"
