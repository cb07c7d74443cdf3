/**
 * The store's column families, and the encoding of their keys and values. This package does not call RocksDB. Start
 * with {@link io.cairn.store.row.Family} and {@code RowKeys}.
 */
@NullMarked
package io.cairn.store.row;

import org.jspecify.annotations.NullMarked;
