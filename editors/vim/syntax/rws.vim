" Syntax of paramcheck's rewriting systems.
if exists('b:current_syntax')
  finish
endif

syntax keyword rwsDeclaration component states init final link error critical system
syntax keyword rwsControl new forbid ν
syntax keyword rwsFormula wsks ex1 ex2 all1 all2 in notin sub
syntax keyword rwsConstant deadlock forbidden true false none self
syntax keyword rwsType bool int nat
syntax match rwsNumber /\<\d\+\>/
syntax match rwsPort /-\zs[A-Za-z_][A-Za-z0-9_']*\ze->/
syntax match rwsState /#\zs[A-Za-z_][A-Za-z0-9_'.]*/
syntax match rwsCall /\<[A-Za-z_][A-Za-z0-9_']*\ze\s*(/
" A variant with fields.
syntax match rwsCall /\<[A-Za-z_][A-Za-z0-9_']*\ze\s*{\s*\k\+\s*\%(,\|:=\@!\)/
" These are keywords only before a name.
syntax match rwsControl /\<\%(all\|some\|each\|within\|\%(left\|right\)\s\+of\)\ze\s\+[A-Za-z_]/
syntax match rwsFormula /\<\%(left\|right\|next\|first\|last\|above\|below\|meets\)\ze\s\+\%(of\>\)\@![A-Za-z_]/
syntax match rwsDeclaration /\<guard\ze\s\+[A-Za-z_][A-Za-z0-9_']*\s*:/
syntax match rwsDeclaration /\<\%(live\|unfair\|fair\s\+\%(weak\|strong\)\)\ze\s\+[A-Za-z_*]/
syntax match rwsFormula /\<\%(always\|eventually\|possible\)\ze\s\+[A-Za-z_#!(]/
syntax match rwsFormula /\%(=\s*\)\@<=terminates\ze\s*;/
syntax match rwsDeclaration /\<\%(const\|param\|type\|var\|def\|action\|invariant\|lemma\)\ze\s\+[A-Za-z_]/
syntax match rwsDeclaration /\%(\<type\s\+\k\+\s\+\)\@80<=ordered\>/
syntax match rwsControl /\<\%(with\|forall\|exists\|for\|let\|other\|many\|by\)\ze\s\+[A-Za-z_]/
syntax match rwsControl /\%([[:alnum:]_')\]}]\s\+\)\@20<=is\ze\s\+\%(in\>\)\@![A-Za-z_]/
syntax match rwsControl /\<\%(when\|assume\|assert\|if\|then\|else\)\ze\%(\s\+[A-Za-z0-9_(!#{]\|\s*$\)/
syntax match rwsControl /\%(\<system\s\+\)\@20<=\%(line\|ring\|star\|tree\)\ze\s\+[A-Za-z_]/
syntax match rwsControl /\<count\ze(\%(\s*\k\+\s*,\)*\s*\k\+\s\+in\>/
syntax match rwsType /\<se[tq]\s\+of\>/
syntax match rwsConstant /\%(=\s*\)\@20<=any\>/
syntax match rwsOperator /\~>\|<-\|->\|<\?=>\|[-+<>=:!]=\|\.\.\|[#<>|&!+*%?]/
syntax match rwsComment /\/\/.*$/ contains=rwsTodo
syntax region rwsComment start=/\/\*/ end=/\*\// contains=rwsTodo
syntax keyword rwsTodo TODO FIXME contained

highlight default link rwsDeclaration Statement
highlight default link rwsControl Keyword
highlight default link rwsFormula Keyword
highlight default link rwsConstant Constant
highlight default link rwsType Type
highlight default link rwsNumber Number
highlight default link rwsPort Identifier
highlight default link rwsState Constant
highlight default link rwsCall Function
highlight default link rwsOperator Operator
highlight default link rwsComment Comment
highlight default link rwsTodo Todo

let b:current_syntax = 'rws'
