import { ExitCode } from '../../process/exit-code.ts';
import type { ManualSection } from './page.ts';

/** The sections of the manual page that are not generated from the commands. */
export const MANUAL_SECTIONS: readonly ManualSection[] = [
  {
    title: 'EXIT STATUS',
    terms: [
      [String(ExitCode.ok), 'success'],
      [
        String(ExitCode.failed),
        'failure, such as an address in use, an agent that does not answer, or a failed simulation',
      ],
      [String(ExitCode.usage), 'invalid usage or configuration; standard error has one line for each problem'],
      [String(ExitCode.unmet), 'the answer is no: no member matches, or the condition was not met in time'],
    ],
  },
  {
    title: 'ENVIRONMENT',
    text: [
      'Each setting of the agent has a variable, shown in brackets after its flag. Flags override variables, and variables override the file.',
    ],
    terms: [
      ['MUSTER_HTTP', "URL of the agent's HTTP server, if --http is not given"],
      ['MUSTER_TOKEN', 'bearer token, if the agent requires one'],
      ['HTTPS_PROXY, HTTP_PROXY', 'the proxy for https:// and for http:// URLs, as for kubectl; default: ALL_PROXY'],
      ['NO_PROXY', 'domains, addresses and networks that are reached without a proxy'],
      ['SSL_CERT_FILE, SSL_CERT_DIR', "certificate authorities to trust in place of the system's"],
      ['NODE_EXTRA_CA_CERTS', 'file with more certificate authorities to trust, in PEM, for an agent with https://'],
      ['KUBECONFIG', 'the first file in it is the one that muster kubeconfig --merge changes, and muster sync reads'],
      ['NO_COLOR', 'turns off colours, whatever its value'],
    ],
  },
  {
    title: 'FILES',
    terms: [
      ['muster.yaml', 'settings of an agent, at the path given with --config; examples/muster.yaml has all keys'],
      ['snapshot.json', 'in --data-dir: addresses of the other members, and metadata that were changed over HTTP'],
    ],
  },
  {
    title: 'SIGNALS',
    terms: [
      ['SIGTERM, SIGINT', 'the agent leaves the mesh and exits; a second signal ends it at once'],
      ['SIGHUP', 'the agent reloads its configuration'],
    ],
  },
];
