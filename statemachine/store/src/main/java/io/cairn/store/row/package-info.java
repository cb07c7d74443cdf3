/**
 * The store's column families and kinds of rows, and the overlays that hold an entry's changes to them. This package
 * does not call RocksDB. Start with {@link io.cairn.store.row.Family} and {@code TableOverlay}.
 */
@NullMarked
package io.cairn.store.row;

import org.jspecify.annotations.NullMarked;
