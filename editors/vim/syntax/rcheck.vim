" Syntax of R-CHECK, in both dialects.
if exists('b:current_syntax')
  finish
endif

syntax keyword rcheckDeclaration channels enum guard agent local init relabel repeat system SPEC LTL LTOL LTLSPEC
syntax match rcheckDeclaration /\<\(message-structure\|property-variables\|communication-variables\|receive-guard\)\>/
syntax keyword rcheckControl rep GET SUPPLY forall exists X F G U R W
syntax keyword rcheckType bool int location channel
syntax keyword rcheckConstant true false TRUE FALSE chan myself any sender getter supplier producer initiator p2p PROGRESS
syntax match rcheckNumber /\<\d\+\>/
syntax match rcheckProperty /@\h\w*/
syntax match rcheckOperator /:=\|[-+*/!?=<>&|]/
syntax match rcheckComment "//.*$"
syntax region rcheckComment start="/\*" end="\*/"

highlight default link rcheckDeclaration Statement
highlight default link rcheckControl Keyword
highlight default link rcheckType Type
highlight default link rcheckConstant Constant
highlight default link rcheckNumber Number
highlight default link rcheckProperty Identifier
highlight default link rcheckOperator Operator
highlight default link rcheckComment Comment

let b:current_syntax = 'rcheck'
