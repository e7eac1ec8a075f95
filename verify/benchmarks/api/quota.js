// A CPU quota for the controller of a lab node, without the other processes of its container.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';

const PERIOD_MICROS = 100_000;
const V1 = existsSync('/sys/fs/cgroup/cpu/cpu.cfs_quota_us');
const ROOT = V1 ? '/sys/fs/cgroup/cpu' : '/sys/fs/cgroup';

/** Returns the host's ID of a node's controller process. */
function controllerOf(node) {
  const processes = execFileSync('docker', ['top', `quorumlb-${node}`, '-o', 'pid,comm'], { encoding: 'utf8' });
  const found = /^\s*(\d+)\s+java$/m.exec(processes);
  if (found === null) {
    throw new Error(`${node} has no controller; see: docker logs quorumlb-${node}`);
  }
  return found[1];
}

function groupOf(pid) {
  const line = V1 ? /^\d+:(?:[^:]*,)?cpu(?:,[^:]*)?:(.*)$/m : /^0::(.*)$/m;
  return ROOT + line.exec(readFileSync(`/proc/${pid}/cgroup`, 'utf8'))[1];
}

/** One controller's quota. It has its own control group, beside that of its container. */
export class Quota {
  #pid;
  #container;
  #group;

  constructor(node) {
    this.#pid = controllerOf(node);
    // A killed run may have left the controller in its own group.
    this.#container = groupOf(this.#pid).replace(/-limited$/, '');
    this.#group = `${this.#container}-limited`;
  }

  /** Limits the controller to a percentage of one core. */
  limit(percent) {
    const micros = (PERIOD_MICROS * percent) / 100;
    mkdirSync(this.#group, { recursive: true });
    if (V1) {
      writeFileSync(`${this.#group}/cpu.cfs_period_us`, `${PERIOD_MICROS}`);
      writeFileSync(`${this.#group}/cpu.cfs_quota_us`, `${micros}`);
    } else {
      writeFileSync(`${this.#group}/cpu.max`, `${micros} ${PERIOD_MICROS}`);
    }
    writeFileSync(`${this.#group}/cgroup.procs`, this.#pid);
  }

  /** Returns the percentage of periods in which the controller has used up its quota. */
  throttledPercent() {
    const statistics = readFileSync(`${this.#group}/cpu.stat`, 'utf8');
    const count = (name) => Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(statistics)[1]);
    return (100 * count('nr_throttled')) / Math.max(1, count('nr_periods'));
  }

  /** Removes the limit, if there is one. */
  lift() {
    if (existsSync(this.#group)) {
      for (const pid of readFileSync(`${this.#group}/cgroup.procs`, 'utf8').split('\n').filter(Boolean)) {
        writeFileSync(`${this.#container}/cgroup.procs`, pid);
      }
      rmdirSync(this.#group);
    }
  }
}
