/**
 * Reads and writes etcd snapshot files, which {@code etcdctl snapshot save} saves and which {@code etcdutl} and
 * {@code cairn backup restore} read. Start with {@code SnapshotFile} for writing and {@code SnapshotReader} for
 * reading.
 *
 * <h2>Clients receive snapshots in etcd's format</h2>
 *
 * <p>{@code etcdctl snapshot save} receives a bbolt database, so that users can migrate back to etcd. There is no Java
 * library for this format, so Cairn writes the pages itself, in constant memory. It has to read all data once before it
 * can send the first byte.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>An import of etcd's data directory loses writes that are only in etcd's write-ahead log. Guarded by
 *       {@code UnsavedRequests} and {@code DryRun}. Tested by {@code EtcdDataDirectoryIT}.
 * </ul>
 */
@NullMarked
package io.cairn.server.etcd.snapshotfile;

import org.jspecify.annotations.NullMarked;
