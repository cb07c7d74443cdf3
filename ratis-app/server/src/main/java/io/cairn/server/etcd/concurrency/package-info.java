/** The Lock and Election services, built on keys, leases and watches. */
@NullMarked
package io.cairn.server.etcd.concurrency;

import org.jspecify.annotations.NullMarked;
