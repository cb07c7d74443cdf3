/**
 * The files of the archive, in which a continuous backup stores the entries of the Raft log and from which a restore
 * reads them. Start with {@link io.cairn.api.archive.ArchiveFile}.
 */
@NullMarked
package io.cairn.api.archive;

import org.jspecify.annotations.NullMarked;
