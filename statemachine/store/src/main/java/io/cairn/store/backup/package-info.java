/** The on-disk layout and verification of backups. */
@NullMarked
package io.cairn.store.backup;

import org.jspecify.annotations.NullMarked;
