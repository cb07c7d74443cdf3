/**
 * Inspects, copies and imports the files of a store that no peer has open. Start with
 * {@link io.cairn.store.offline.Inspection}, which reads the metadata, and {@link io.cairn.store.offline.StoreSeeder},
 * which creates a store from the files of another.
 */
@NullMarked
package io.cairn.store.offline;

import org.jspecify.annotations.NullMarked;
