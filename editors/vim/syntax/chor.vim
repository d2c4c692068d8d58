" Syntax of paramcheck's choreographies.
runtime! syntax/ccs.vim
let b:current_syntax = 'chor'
