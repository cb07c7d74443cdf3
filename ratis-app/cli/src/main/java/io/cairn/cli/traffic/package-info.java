/**
 * The commands that show load statistics ({@code TopCommand}), live requests ({@code RequestsCommand}) and the history
 * of a key ({@code HistoryCommand}).
 */
@NullMarked
package io.cairn.cli.traffic;

import org.jspecify.annotations.NullMarked;
