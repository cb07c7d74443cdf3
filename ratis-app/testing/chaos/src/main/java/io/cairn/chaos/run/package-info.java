/**
 * Runs: a cluster, a workload, faults, and the verdict.
 *
 * <h2>Runs share a cluster</h2>
 *
 * <p>With a new cluster for each run, cold JVMs would take half of the test time, so one cluster serves up to 24 runs.
 * To reproduce a failure, you may have to repeat the runs that preceded it.
 */
@NullMarked
package io.cairn.chaos.run;

import org.jspecify.annotations.NullMarked;
