/**
 * The manifest of a snapshot, and the code that receives and verifies its files. Peers use it for snapshot transfers,
 * and the client uses it for backups, so it must not depend on RocksDB. It is not part of the stable API.
 */
@NullMarked
package io.cairn.common.snapshot;

import org.jspecify.annotations.NullMarked;
