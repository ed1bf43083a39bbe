import { CredentialRequest } from '../../login/exec-credential.ts';
import type { ExitCode } from '../../process/exit-code.ts';
import { ENTRY_FILE } from '../commands/options.ts';
import { printCredential } from './print-credential.ts';
import { onTerminal, runOnTerminal } from './terminal.ts';

/**
 * `muster credential`: prints a token for a cluster that its auth server issues. For a cluster without a tunnel, `printFromFile` has
 * already served kubectl most of the time.
 */
export async function runCredential(id: string, { mesh }: { readonly mesh: string }): Promise<ExitCode> {
  return runOnTerminal('muster credential', async (invocation) => {
    const request = new CredentialRequest(mesh, id, invocation, async () => {
      const { repeatLogin } = await import('../../login/login.ts');
      await repeatLogin(mesh, ENTRY_FILE, id, onTerminal('muster login', invocation.ended));
    });
    printCredential(request.file, id, await request.credential());
  });
}
