/**
 * Test support. {@link io.cairn.junit.CairnTest} gives a JUnit Jupiter test class its own cluster, and
 * {@link io.cairn.junit.MachineTester} tests a state machine without a cluster.
 */
@NullMarked
package io.cairn.junit;

import org.jspecify.annotations.NullMarked;
