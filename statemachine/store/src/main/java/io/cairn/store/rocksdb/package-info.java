/** Loads, tunes and checks RocksDB, and manages the directories of its databases. */
@NullMarked
package io.cairn.store.rocksdb;

import org.jspecify.annotations.NullMarked;
