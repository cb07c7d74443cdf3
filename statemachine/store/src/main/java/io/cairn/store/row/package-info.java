/** The store's column families, and the encoding of their keys and values. Nothing here touches RocksDB. */
@NullMarked
package io.cairn.store.row;

import org.jspecify.annotations.NullMarked;
