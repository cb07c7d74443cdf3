/** The values that commands, the store and snapshots share. */
@NullMarked
package io.cairn.store.model;

import org.jspecify.annotations.NullMarked;
