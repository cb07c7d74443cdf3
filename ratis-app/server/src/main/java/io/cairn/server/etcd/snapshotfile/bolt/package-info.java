/** A reader and a streaming writer for the file format of bbolt, etcd's storage engine. */
@NullMarked
package io.cairn.server.etcd.snapshotfile.bolt;

import org.jspecify.annotations.NullMarked;
