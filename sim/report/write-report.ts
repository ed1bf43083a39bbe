import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ExplainedError, printable } from '../../src/base/text.ts';
import { readIfExists } from '../../src/platform/files/read.ts';
import type { Runs } from '../measure/run-data.ts';
import { renderHtml, type Story } from './html.ts';

const MAX_DATA_BYTES = 256 * 2 ** 20;

/**
 * Writes `report.html` and `report.json` (`{ runs: RunData[] }`) into a directory, which is created if necessary.
 *
 * @returns the paths of the files
 * @throws {ExplainedError} if such a file exists, and is not from an earlier report
 */
export async function writeReport(directory: string, runs: Runs, story: Story): Promise<readonly string[]> {
  await mkdir(directory, { recursive: true });
  const page = join(directory, 'report.html');
  const data = join(directory, 'report.json');
  const existing = [data, page].find((file) => existsSync(file));
  if (existing !== undefined && !(await isReportData(data))) {
    throw new ExplainedError(`${printable(existing)} is not from a simulation: name another folder`);
  }
  await writeFile(page, await renderHtml(runs, story));
  await writeFile(data, `${JSON.stringify({ runs })}\n`);
  return [page, data];
}

async function isReportData(path: string): Promise<boolean> {
  const text = await readIfExists(path, MAX_DATA_BYTES);
  return text.ok && text.value?.startsWith('{"runs":[') === true;
}
