// Package editions tests editions of sources and the undoing of imports, with the importer against
// real nodes. Random histories of files are compared with a model that is simply the latest file.
package editions
