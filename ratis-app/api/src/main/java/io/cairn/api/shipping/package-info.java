/** The files of the shipped log, which the command line writes and a restore reads. */
@NullMarked
package io.cairn.api.shipping;

import org.jspecify.annotations.NullMarked;
