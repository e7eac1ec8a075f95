// The arguments that the Node.js clients share.

import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';

export const USAGE = 64;

const CONNECTION = {
  endpoint: { type: 'string', default: '127.0.0.1:7400' },
  ca: { type: 'string' },
  cert: { type: 'string' },
  key: { type: 'string' },
  'token-file': { type: 'string' },
};

const CONNECTION_USAGE = '--endpoint HOST:PORT [--ca FILE [--cert FILE --key FILE]] [--token-file FILE]';

/**
 * Parses a program's arguments; file options yield the file's contents, and `files` has their paths.
 * Prints an error and exits if an argument is invalid.
 *
 * @param {string} program name, for messages
 * @param {object} options the program's options beside the connection options, in the format of parseArgs
 * @param {string} usage of these options
 */
export function argumentsOf(program, options, usage) {
  try {
    const { values } = parseArgs({ options: { ...CONNECTION, ...options } });
    if (!/^.+:\d{1,5}$/.test(values.endpoint)) {
      throw new Error(`endpoint is '${values.endpoint}', must be HOST:PORT`);
    }
    if ((values.cert === undefined) !== (values.key === undefined)) {
      throw new Error('--cert and --key belong together');
    }
    if (values.cert !== undefined && values.ca === undefined) {
      throw new Error('--cert needs --ca: a certificate is shown only to a server that is known');
    }
    values.files = {};
    for (const file of ['ca', 'cert', 'key', 'token-file']) {
      if (values[file] !== undefined) {
        values.files[file] = values[file];
        values[file] = readFileSync(values[file]);
      }
    }
    return values;
  } catch (wrong) {
    console.error(`${program}: ${wrong.message}`);
    console.error(`usage: ${program} ${CONNECTION_USAGE} ${usage}`);
    process.exit(USAGE);
  }
}

/** Parses an integer within a range. @throws an error that names the option, the value and the range */
export function number(values, option, least, most) {
  const value = Number(values[option]);
  if (!Number.isInteger(value) || value < least || value > most) {
    throw new Error(`${option} is '${values[option]}', must be ${least}..${most}`);
  }
  return value;
}
