/**
 * Bugs injected into a peer to verify that the checks detect them. A Java agent rewrites methods as the peer's classes
 * are loaded; the production code is unaware of it.
 *
 * <h2>Deliberate bugs test the checks</h2>
 *
 * <p>Injecting the bugs with an agent shows that the checks can fail, without a switch in the product that loses data.
 * The same faults also run against an old etcd release with known bugs.
 */
@NullMarked
package io.cairn.chaos.mutant;

import org.jspecify.annotations.NullMarked;
