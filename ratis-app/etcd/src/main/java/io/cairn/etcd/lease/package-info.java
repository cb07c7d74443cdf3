/** The Lease service. Only the leader tracks deadlines; the other peers ask it. */
@NullMarked
package io.cairn.etcd.lease;

import org.jspecify.annotations.NullMarked;
