/** The KV service, and the sessions that make its writes exactly-once. */
@NullMarked
package io.cairn.server.etcd.kv;

import org.jspecify.annotations.NullMarked;
