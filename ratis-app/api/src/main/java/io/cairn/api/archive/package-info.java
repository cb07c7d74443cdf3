/** The files of the archive, which the command line writes and a restore reads. */
@NullMarked
package io.cairn.api.archive;

import org.jspecify.annotations.NullMarked;
