/** Real peers, real etcd and real faults for tests. Correctness checks are left to the tests. */
@NullMarked
package io.cairn.testkit;

import org.jspecify.annotations.NullMarked;
