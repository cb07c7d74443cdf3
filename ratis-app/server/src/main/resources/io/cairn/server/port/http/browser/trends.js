// Computes request rates and latencies from the peers' cumulative counters.

/** Two minutes of samples, at one per second. */
const POINTS = 120;

/** Tracks one kind of request ("reads" or "writes") across all peers. */
export class Trend {
  #before = new Map();
  #rates = [];

  constructor(kind) {
    this.kind = kind;
  }

  /**
   * Adds a sample. Returns the rate and latencies since the previous sample, or undefined if there is none to compare.
   */
  add(members) {
    const now = new Map(members.filter((member) => member.overview).map((member) => [member.id, member.overview]));
    const steps = [...now].map(([id, overview]) => this.#step(this.#before.get(id), overview)).filter(Boolean);
    this.#before = now;
    if (steps.length === 0) {
      return undefined;
    }
    const rate = sum(steps.map((step) => step.count / step.seconds));
    this.#rates = [...this.#rates, rate].slice(-POINTS);
    const count = sum(steps.map((step) => step.count));
    return { rate, mean: count > 0 ? sum(steps.map((step) => step.micros)) / count : undefined, most: within(steps, count) };
  }

  /** Returns the difference between two samples of a peer, or undefined if a restart has reset its counters. */
  #step(before, overview) {
    const seconds = (overview.uptime_ms - (before?.uptime_ms ?? 0)) / 1000;
    const calls = overview[this.kind];
    if (!before || seconds <= 0 || before[this.kind].counts.length !== calls.counts.length) {
      return undefined;
    }
    const counts = calls.counts.map((count, i) => count - before[this.kind].counts[i]);
    return { seconds, counts, count: sum(counts), micros: calls.total_micros - before[this.kind].total_micros, bounds: calls.up_to_micros };
  }

  /** Returns the points of an SVG polyline that is 120 wide and 32 high. */
  line() {
    const top = Math.max(1, ...this.#rates);
    const from = POINTS - this.#rates.length;
    return this.#rates.map((rate, i) => `${from + i},${(31 - (30 * rate) / top).toFixed(1)}`).join(" ");
  }
}

const sum = (numbers) => numbers.reduce((total, one) => total + one, 0);

/**
 * Returns the upper bound of the histogram bucket that contains the 99th percentile. Returns undefined if there were no
 * requests, or if the percentile exceeds the largest bound.
 */
function within(steps, count) {
  const bounds = steps[0].bounds;
  let upTo = 0;
  for (let i = 0; i < bounds.length && count > 0; i++) {
    upTo += sum(steps.map((step) => step.counts[i]));
    if (upTo >= 0.99 * count) {
      return Number(bounds[i]);
    }
  }
  return undefined;
}
