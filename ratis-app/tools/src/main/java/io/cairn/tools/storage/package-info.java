/** Backups and archives in a directory or a bucket, behind one interface: {@link BackupStore}. */
@NullMarked
package io.cairn.tools.storage;

import org.jspecify.annotations.NullMarked;
