/**
 * A reader ({@code BoltFile}) and a streaming writer ({@code BoltStream}) for the file format of bbolt, etcd's storage
 * engine. Start with {@code PageFormat} for the layout.
 */
@NullMarked
package io.cairn.server.etcd.snapshotfile.bolt;

import org.jspecify.annotations.NullMarked;
