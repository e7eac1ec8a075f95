/**
 * A real browser that does what it is told: each line of standard input is a JSON text, the body of an async function that gets Playwright's
 * `page` and `context`, and `seen`; each gets one line, {"value": ...} or {"error": "..."}. Ends with its input.
 *
 * usage: node browser.js [--certificate FILE.crt --key FILE.key --origin URL]
 */
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import process from 'node:process';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import { chromium } from 'playwright-core';

const QUIET = ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--disable-quic', '--no-first-run'];
const PATIENCE_MILLIS = 30_000;

/** Returns where the program is, as a shell would find it. */
function onPath(program) {
  const found = (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, program)).find((file) => {
    try {
      accessSync(file, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
  if (!found) throw new Error(`there is no ${program} on the PATH`);
  return found;
}

const { values: given } = parseArgs({ options: { certificate: { type: 'string' }, key: { type: 'string' }, origin: { type: 'string' } } });
const browser = await chromium.launch({
  executablePath: onPath('chromium'),
  args: [...QUIET, ...(process.getuid?.() === 0 ? ['--no-sandbox'] : [])],
});
const context = await browser.newContext({
  ignoreHTTPSErrors: true,
  viewport: { width: 1100, height: 800 },
  ...(given.certificate ? { clientCertificates: [{ origin: given.origin, certPath: given.certificate, keyPath: given.key }] } : {}),
});
context.setDefaultTimeout(PATIENCE_MILLIS);
const page = await context.newPage();

/** What the page has asked for, and what the browser complains of. */
const seen = { requests: [], errors: [] };
page.on('request', (request) => seen.requests.push(`${request.method()} ${request.url()}`));
page.on('pageerror', (error) => seen.errors.push(String(error)));
page.on('console', (message) => message.type() === 'error' && seen.errors.push(message.text()));
page.on('dialog', (dialog) => {
  seen.errors.push(`dialog: ${dialog.message()}`);
  return dialog.dismiss();
});

const AsyncFunction = (async () => {}).constructor;
for await (const line of createInterface({ input: process.stdin })) {
  let answer;
  try {
    answer = { value: (await new AsyncFunction('page', 'context', 'seen', JSON.parse(line))(page, context, seen)) ?? null };
  } catch (error) {
    answer = { error: String(error) };
  }
  process.stdout.write(`${JSON.stringify(answer)}\n`);
}
await browser.close();
