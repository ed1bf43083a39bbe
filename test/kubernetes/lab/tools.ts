import { execFileSync } from 'node:child_process';

/** Installs Kubernetes and Helm if they are missing, and puts them first on the PATH of the tests. */
export default function installKubernetes(): void {
  const folder = execFileSync('bash', ['scripts/install/kubernetes.sh'], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  process.env['PATH'] = `${folder.trim()}:${process.env['PATH']}`;
  // These programs live briefly and have small heaps, so collecting garbage at Go's default rate only costs time.
  process.env['GOGC'] = '400';
}
