/** The Lease service. Only the leader tracks deadlines; the other peers forward to it. */
@NullMarked
package io.cairn.server.etcd.lease;

import org.jspecify.annotations.NullMarked;
