/** The Watch service. Watches are cursors: one thread reads new events and delivers them to the streams that are ready. */
@NullMarked
package io.cairn.server.etcd.watch;

import org.jspecify.annotations.NullMarked;
