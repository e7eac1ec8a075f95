// Records the watch events of one pool and its objects, and compares them with the expected ones.

import { setTimeout as pause } from 'node:timers/promises';

const LOOK_MILLIS = 20;

/** Follows one pool, its members and its listeners in the background. */
export class Witness {
  #told = [];
  #generations = [];
  #index;
  #trouble;
  #watch;

  /** @param pool name of the pool that is followed */
  constructor(cluster, pool) {
    this.#watch = cluster.watch(
      (answer) => this.#take(answer, pool),
      (refusal) => {
        this.#trouble ??= refusal;
      },
    );
  }

  #take(answer, pool) {
    const index = BigInt(answer.index);
    if (this.#index !== undefined && (answer.events.length ? index <= this.#index : index < this.#index)) {
      this.#trouble ??= new Error(`after index ${this.#index} the watch delivered index ${index}`);
    }
    this.#index = index;
    this.#record(answer.events, pool);
  }

  #record(events, pool) {
    for (const { event, [event]: what } of events) {
      const object = what?.[event];
      if (event === 'generation' && what.pool === pool) {
        this.#generations.push(Number(what.number));
      } else if (event === 'pool' && object.name === pool) {
        this.#told.push(`pool ${word(what.kind)}`);
      } else if (event === 'member' && object.pool === pool) {
        const state = object.admin.replace('ADMIN_STATE_', '').toLowerCase();
        this.#told.push(`member ${object.name} ${word(what.kind)}: ${state}, weight ${object.weight}`);
      } else if (event === 'listener' && object.pool === pool) {
        this.#told.push(`listener ${object.name} ${word(what.kind)}`);
      }
    }
  }

  /** Waits until the watch has started; it delivers all later changes. */
  begun() {
    return this.#until('the first response of the watch', () => this.#index !== undefined);
  }

  /** Waits until the watch has delivered a generation. */
  generation(number) {
    return this.#until(`generation ${number} in the watch`, () => this.#generations.includes(number));
  }

  /** Waits until the watch has delivered exactly these events in order, and consecutive generations. */
  async told(expected) {
    const heard = () => this.#told.length >= expected.length;
    await this.#until(`${expected.length} events; received so far: ${this.#told.join('; ')}`, heard);
    expected.forEach((event, at) => {
      if (this.#told[at] !== event) {
        throw new Error(`event ${at + 1} of the watch is '${this.#told[at]}', must be '${event}'`);
      }
    });
    if (this.#told.length > expected.length) {
      throw new Error(`the watch delivered unexpected events: ${this.#told.slice(expected.length).join('; ')}`);
    }
    this.#generations.forEach((number, at) => {
      if (number !== this.#generations[0] + at) {
        throw new Error(`the watch delivered generations ${this.#generations.join(', ')}: not consecutive`);
      }
    });
    return this.#generations.length;
  }

  async #until(what, so) {
    for (const end = Date.now() + 120_000; !so(); await pause(LOOK_MILLIS)) {
      if (this.#trouble) {
        throw this.#trouble;
      }
      if (Date.now() > end) {
        throw new Error(`no ${what} within two minutes`);
      }
    }
    if (this.#trouble) {
      throw this.#trouble;
    }
  }

  end() {
    this.#watch.end();
  }
}

function word(kind) {
  return kind.replace('CHANGE_KIND_', '').toLowerCase();
}
