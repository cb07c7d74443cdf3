/**
 * etcd snapshot files, as saved by {@code etcdctl snapshot save} and read by {@code etcdutl} and
 * {@code cairn backup restore}.
 */
@NullMarked
package io.cairn.server.etcd.snapshotfile;

import org.jspecify.annotations.NullMarked;
