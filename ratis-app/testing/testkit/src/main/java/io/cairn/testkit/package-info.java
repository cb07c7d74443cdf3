/**
 * Runs real peer processes and etcd for tests, and injects process, network and disk faults. Correctness checks are
 * left to the tests.
 */
@NullMarked
package io.cairn.testkit;

import org.jspecify.annotations.NullMarked;
