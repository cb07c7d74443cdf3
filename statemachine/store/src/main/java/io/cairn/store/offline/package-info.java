/** Works on the files of a store that is not open: inspects, copies, converts and imports them. */
@NullMarked
package io.cairn.store.offline;

import org.jspecify.annotations.NullMarked;
