/**
 * Bugs injected into a peer to verify that the checks detect them. A Java agent rewrites methods as the peer's classes
 * are loaded; the production code is unaware of it.
 */
@NullMarked
package io.cairn.chaos.mutant;

import org.jspecify.annotations.NullMarked;
