" Syntax of Cubicle.
if exists('b:current_syntax')
  finish
endif

syntax keyword cubicleDeclaration type const var array init invariant unsafe transition predicate number_procs
syntax keyword cubicleControl requires case forall exists forall_other exists_other let in if then else not
syntax keyword cubicleType proc bool int real
syntax keyword cubicleConstant True False true false
syntax match cubicleNumber /\<\d\+\>/
syntax match cubicleOperator /:=\|[-+*=<>&|]/
syntax region cubicleComment start=/(\*/ end=/\*)/ contains=cubicleComment

highlight default link cubicleDeclaration Statement
highlight default link cubicleControl Keyword
highlight default link cubicleType Type
highlight default link cubicleConstant Constant
highlight default link cubicleNumber Number
highlight default link cubicleOperator Operator
highlight default link cubicleComment Comment

let b:current_syntax = 'cubicle'
