/** Gives the tests on hosts direct access to the command line's entry point. */
@org.jspecify.annotations.NullMarked
package dev.mainstay.cli;
