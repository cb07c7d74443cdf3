/** Verifies backups, and creates the data directories of a new cluster from a backup or from what is left of an old one. */
@NullMarked
package io.cairn.tools.restore;

import org.jspecify.annotations.NullMarked;
