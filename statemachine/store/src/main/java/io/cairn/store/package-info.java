/** The replicated state: one RocksDB, which only the apply thread writes and which others read through views. Start with {@link io.cairn.store.Store}; each feature has a package below this one. */
@NullMarked
package io.cairn.store;

import org.jspecify.annotations.NullMarked;
