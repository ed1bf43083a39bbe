import { type Entry, KubeconfigDocument } from '../../../src/platform/kubernetes/kubeconfig/document.ts';
import { KubeconfigFile } from '../../../src/platform/kubernetes/kubeconfig/file.ts';
import { parseKubeconfigText } from '../../../src/platform/kubernetes/kubeconfig/parse.ts';
import { addLogins } from '../../../src/sign-in/login/profile/contexts.ts';

/** A kubeconfig of one file with this text. */
export function documentOf(text: string): KubeconfigDocument {
  const parsed = parseKubeconfigText(text);
  if (!parsed.ok) throw new Error(parsed.error);
  return new KubeconfigDocument(new KubeconfigFile(parsed.value));
}

/** The text after a login to these clusters. */
export function afterLogin(text: string, ...entries: readonly Entry[]): string {
  const document = documentOf(text);
  addLogins(document, entries, ['muster']);
  return document.toString();
}
