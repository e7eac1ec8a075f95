/**
 * Drives a real browser for the Java tests. Each line of standard input is a JSON string with the body of an async function, which gets
 * Playwright's `page` and `context`, and `seen`. The response is one line: {"value": ...} or {"error": "..."}. Exits at the end of input.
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
const TIMEOUT_MILLIS = 120_000;

/** Finds a program on the PATH. */
function onPath(program) {
  const found = (process.env.PATH ?? '').split(delimiter).map((directory) => join(directory, program)).find((file) => {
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

const { values: options } = parseArgs({ options: { certificate: { type: 'string' }, key: { type: 'string' }, origin: { type: 'string' } } });
const browser = await chromium.launch({
  executablePath: onPath('chromium'),
  args: [...QUIET, ...(process.getuid?.() === 0 ? ['--no-sandbox'] : [])],
});
const context = await browser.newContext({
  ignoreHTTPSErrors: true,
  viewport: { width: 1100, height: 800 },
  ...(options.certificate ? { clientCertificates: [{ origin: options.origin, certPath: options.certificate, keyPath: options.key }] } : {}),
});
context.setDefaultTimeout(TIMEOUT_MILLIS);
const page = await context.newPage();

/** The page's requests and the browser's errors. */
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
  let response;
  try {
    response = { value: (await new AsyncFunction('page', 'context', 'seen', JSON.parse(line))(page, context, seen)) ?? null };
  } catch (error) {
    response = { error: String(error) };
  }
  process.stdout.write(`${JSON.stringify(response)}\n`);
}
await browser.close();
