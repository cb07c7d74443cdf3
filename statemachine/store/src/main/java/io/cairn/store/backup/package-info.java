/** The on-disk layout of a backup, and its verification. Start with {@link io.cairn.store.backup.Backup}. */
@NullMarked
package io.cairn.store.backup;

import org.jspecify.annotations.NullMarked;
